// Reuses one connection for all requests, and posts after 100 Continue. The arguments are the server's address, the user name, the
// password, and a mark for the queries.
import http from "node:http";

const [server, user, password, mark] = process.argv.slice(2);
const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
const message = '<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body/></s:Envelope>';

function ask(path, options = {}) {
  return new Promise((resolve, reject) => {
    let continued = false;
    const request = http.request(server + path, { agent, auth: `${user}:${password}`, timeout: 30_000, ...options }, (answer) => {
      let text = "";
      answer.on("data", (chunk) => (text += chunk));
      answer.on("end", () => {
        if (answer.statusCode !== 200) reject(new Error(`${path}: ${answer.statusCode} ${text}`));
        resolve({ continued, reused: request.reusedSocket });
      });
    });
    request.on("error", reject);
    request.on("timeout", () => request.destroy(new Error(`${path}: no answer`)));
    if (options.method !== "POST") return request.end();
    request.on("continue", () => {
      continued = true;
      request.end(message);
    });
    request.flushHeaders();
  });
}

for (let i = 0; i < 6; i++) {
  const got = await ask(`/fscmRestApi/resources/latest/ledgersLOV?limit=1&n=${mark}-${i}`);
  if (got.reused !== i > 0) throw new Error(`request ${i} was ${got.reused ? "" : "not "}sent over a kept connection`);
}
for (let i = 0; i < 3; i++) {
  const headers = { Expect: "100-continue", "Content-Type": "text/xml", "Content-Length": Buffer.byteLength(message) };
  const got = await ask(`/fscmService/ErpIntegrationService?n=${mark}-${i}`, { method: "POST", headers });
  if (!got.continued || !got.reused) throw new Error(`message ${i}: ${JSON.stringify(got)}`);
}
agent.destroy();
console.log("done");
