// A service that loses a like if two come at once, and that has markup in its replies. It prints its port.
import http from "node:http";
import { setTimeout } from "node:timers/promises";
import { markup } from "./histories.js";

const posts = new Map();
const server = http.createServer(async (request, response) => {
  const [, name, action] = request.url.split("/");
  if (!posts.has(name)) posts.set(name, { title: markup, likes: 0, hidden: false });
  const post = posts.get(name);
  const { likes } = post;
  if (action) await setTimeout(20);
  if (action === "like") post.likes = likes + 1;
  if (action === "hide") post.hidden = true;
  response.end(JSON.stringify([post]));
});
server.listen(0, "127.0.0.1", () => console.log(String(server.address().port)));
