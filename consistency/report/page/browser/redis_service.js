// A service that counts likes in the Redis at the port of its argument, and loses one if two come at once. It prints its port.
import { once } from "node:events";
import http from "node:http";
import net from "node:net";

/**
 * Sends a command, and returns the last line of the reply.
 * @param {string} command
 * @returns {Promise<string>}
 */
async function redis(command) {
  const connection = net.connect(Number(process.argv[2]), "127.0.0.1");
  connection.write(command + "\r\n");
  const [reply] = await once(connection, "data");
  connection.destroy();
  return String(reply).trim().split("\r\n").at(-1) ?? "";
}

const server = http.createServer(async (request, response) => {
  const key = "likes:<b>" + request.url;
  await redis("GET settings");
  await redis("GET theme");
  const likes = Number(await redis("GET " + key)) || 0;
  if (request.method === "POST") await redis(`SET ${key} ${likes + 1}`);
  if (request.method === "DELETE") await redis("DEL " + key);
  response.end(JSON.stringify(request.method === "GET" ? { likes } : {}));
});
server.listen(0, "127.0.0.1", () => console.log(String(/** @type {net.AddressInfo} */ (server.address()).port)));
