/** The address of a server beside a node, for the node itself and for other machines. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkedProperties } from "samsa/server-properties";
import { addressBesideNode, addressForClients } from "./address-beside-node.ts";

const { config } = checkedProperties(
  new Map([
    ["node.id", "1"],
    ["process.roles", "broker,controller"],
    ["controller.quorum.voters", "1@127.0.0.1:9093"],
    ["controller.listener.names", "CONTROLLER"],
    ["listeners", "PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093"],
  ]),
);

test("other machines find a server that listens at all addresses by the node's name", () => {
  const open = { host: "0.0.0.0", port: 8181 };
  assert.equal(addressBesideNode(config, open), "http://localhost:8181");
  assert.equal(addressForClients(config, open, "kafka.example.org"), "http://kafka.example.org:8181");
});

test("a server with an address of its own has the same one for all", () => {
  for (const host of ["127.0.0.1", "10.0.0.7"])
    assert.equal(addressForClients(config, { host, port: 8181 }, "kafka.example.org"), `http://${host}:8181`);
});
