// Minimal clients for Redis and HTTP.
"use strict";

const http = require("node:http");
const net = require("node:net");

// Sends one Redis command, and returns the first line of the reply.
exports.redis = (...words) =>
  new Promise((resolve, reject) => {
    const socket = net.connect(6379, "redis");
    let reply = "";
    socket.setTimeout(1000, () => socket.destroy(new Error("Redis timed out")));
    socket.on("error", reject);
    socket.on("close", () => reject(new Error("Redis closed the connection")));
    socket.on("data", (data) => {
      reply += data;
      if (!reply.includes("\r\n")) return;
      const [line] = reply.split("\r\n");
      if (line.startsWith("-")) reject(new Error(line));
      else resolve(line);
      socket.destroy();
    });
    const fields = words.map(String).map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    socket.write(`*${words.length}\r\n${fields.join("")}`);
  });

// Sends one HTTP request, and returns the body. An error status throws an error with `status`.
exports.send = (method, url, body) =>
  new Promise((resolve, reject) => {
    const request = http.request(url, { method, agent: false, timeout: 1000 }, (response) => {
      const status = response.statusCode;
      let text = "";
      response.on("data", (data) => (text += data));
      response.on("error", reject);
      response.on("end", () => {
        if (status < 300) resolve(text);
        else reject(Object.assign(new Error(`HTTP status ${status}`), { status }));
      });
    });
    request.on("timeout", () => request.destroy(new Error("the request timed out")));
    request.on("error", reject);
    request.end(body);
  });
