/** A request reaches another server with the login of its user, and a password only by HTTPS or on the same machine. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { generateNodeCertificate } from "samsa/initial-certificate";
import { type ForwardOptions, forwardRequest } from "./forward-request.ts";
import { createHttpsServer } from "./https-server.ts";
import { ServerCertificate, toCertificatePems } from "./server-certificate.ts";

const defaultValue: ForwardOptions = {
  tls: undefined,
  timeoutMs: 5000,
  hidesPasswords: true,
  contentType: "application/json",
  forwardedHeader: "samsa-forwarded",
};
const request = { method: "PUT", url: "/connectors/a%20b/config?x=1", headers: { authorization: "Basic YTpi" } };

async function serve(context: TestContext, make: (response: RequestListener) => Server) {
  const requested: string[] = [];
  const server = make(({ method, url, headers }, response) => {
    requested.push(
      `${method} ${url} ${headers.authorization} ${headers["samsa-forwarded"]} ${headers["samsa-forwarded-for"]}`,
    );
    response.writeHead(201, { location: "/there" }).end("{}");
  });
  context.after(() => server.close());
  server.listen({ host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  return { requested, port: (server.address() as AddressInfo).port };
}

test("a forwarded request's login, address and path are sent only to a server with a trusted certificate", async (context) => {
  const { tls } = (await generateNodeCertificate()).clientOptions;
  assert(tls !== undefined);
  const certificate = new ServerCertificate(toCertificatePems(tls));
  const { requested, port } = await serve(context, (response) => createHttpsServer(certificate, response));
  const url = `https://127.0.0.1:${port}`;
  const options = { ...defaultValue, tls: () => certificate.clientTls };
  const { status, body, headers } = await forwardRequest(request, "{}", url, options, { forwardedFor: "signed" });
  assert.deepEqual([status, body, headers.location], [201, "{}", "/there"]);
  assert.deepEqual(requested, ["PUT /connectors/a%20b/config?x=1 Basic YTpi true signed"]);
  await assert.rejects(forwardRequest(request, "{}", url, defaultValue), { name: "ForwardingError" });
  assert.equal(requested.length, 1);
});

test("a password is not forwarded to another host without HTTPS", async (context) => {
  const { requested, port } = await serve(context, createServer);
  // Another spelling of this machine, which counts as any other.
  const other = `http://[::ffff:127.0.0.1]:${port}`;
  await assert.rejects(forwardRequest(request, "{}", other, defaultValue), /does not use HTTPS/);
  assert.equal(requested.length, 0);
  await forwardRequest(request, "{}", `http://127.0.0.1:${port}`, defaultValue);
  await forwardRequest(request, "{}", other, defaultValue, { authorization: "" });
  assert.deepEqual(
    requested.map((each) => each.includes("Basic")),
    [true, false],
  );
});
