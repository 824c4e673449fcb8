/** A request reaches another server with the login of its user, and a password only by HTTPS or on the same machine. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { makeInitialCertificate } from "samsa/initial-certificate";
import { type ForwardOptions, forwardRequest } from "./forward-request.ts";
import { httpsServer } from "./https-server.ts";
import { certificateTexts, ServerCertificate } from "./server-certificate.ts";

const usual: ForwardOptions = {
  tls: undefined,
  answerMsMax: 5000,
  hidesPasswords: true,
  contentType: "application/json",
  forwardedHeader: "samsa-forwarded",
};
const request = { method: "PUT", url: "/connectors/a%20b/config?x=1", headers: { authorization: "Basic YTpi" } };

async function serve(context: TestContext, make: (answer: RequestListener) => Server) {
  const asked: string[] = [];
  const server = make(({ method, url, headers }, response) => {
    asked.push(
      `${method} ${url} ${headers.authorization} ${headers["samsa-forwarded"]} ${headers["samsa-forwarded-for"]}`,
    );
    response.writeHead(201, { location: "/there" }).end("{}");
  });
  context.after(() => server.close());
  server.listen({ host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  return { asked, port: (server.address() as AddressInfo).port };
}

test("login, address and path reach a server with a trusted certificate, and no other", async (context) => {
  const { tls } = (await makeInitialCertificate()).clientOptions;
  assert(tls !== undefined);
  const certificate = new ServerCertificate(certificateTexts(tls));
  const { asked, port } = await serve(context, (answer) => httpsServer(certificate, answer));
  const url = `https://127.0.0.1:${port}`;
  const options = { ...usual, tls: () => certificate.clientTls };
  const { status, body, headers } = await forwardRequest(request, "{}", url, options, { forwardedFor: "signed" });
  assert.deepEqual([status, body, headers.location], [201, "{}", "/there"]);
  assert.deepEqual(asked, ["PUT /connectors/a%20b/config?x=1 Basic YTpi true signed"]);
  await assert.rejects(forwardRequest(request, "{}", url, usual), { name: "NotForwarded" });
  assert.equal(asked.length, 1);
});

test("a password is not forwarded to another host without HTTPS", async (context) => {
  const { asked, port } = await serve(context, createServer);
  // Another spelling of this machine, which counts as any other.
  const other = `http://[::ffff:127.0.0.1]:${port}`;
  await assert.rejects(forwardRequest(request, "{}", other, usual), /does not encrypt passwords/);
  assert.equal(asked.length, 0);
  await forwardRequest(request, "{}", `http://127.0.0.1:${port}`, usual);
  await forwardRequest(request, "{}", other, usual, { authorization: "" });
  assert.deepEqual(
    asked.map((each) => each.includes("Basic")),
    [true, false],
  );
});
