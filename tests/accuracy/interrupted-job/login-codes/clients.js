// A minimal client for Redis.
"use strict";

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
