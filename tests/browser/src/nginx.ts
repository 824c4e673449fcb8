/** nginx as a reverse proxy with its defaults: it buffers responses, and speaks HTTP/1.0 to the server behind it. */
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { paths } from "@samsa/interop-tests/install";
import { startDaemon } from "@samsa/interop-tests/processes";

export async function startNginx(port: number, upstream: string): Promise<AsyncDisposableStack> {
  await using open = new AsyncDisposableStack();
  const { path } = open.use(mkdtempDisposableSync(join(tmpdir(), "samsa-nginx-")));
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
  // Debian's own file has gzip on.
  const settings = `
    daemon off; pid nginx.pid; error_log stderr notice; events {}
    http {
      access_log off; gzip on; ${folders.join(" ")}
      server { listen 127.0.0.1:${port}; location / { proxy_pass ${upstream}; } }
    }`;
  writeFileSync(join(path, "nginx.conf"), settings);
  const nginx = startDaemon(paths.nginx, ["-p", path, "-c", "nginx.conf"]);
  open.defer(async () => void (await nginx.end("SIGTERM")));
  await nginx.printed(/start worker process/);
  return open.move();
}
