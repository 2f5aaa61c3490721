import { randomUUID } from "node:crypto";
import http from "node:http";
import net from "node:net";
import process from "node:process";

/** @param {string} command */
function call(command) {
  return new Promise((resolve, reject) => {
    const link = net.connect(6379, "cache", () => link.write(`${command}\r\n`));
    link.on("error", reject).on("close", reject).on("data", (data) => {
      link.end();
      (/^[:+]/.test(String(data)) ? resolve : reject)(Number(String(data).slice(1)));
    });
  });
}

http.createServer(async (_, response) => {
  try {
    if (process.env.VARIANT === "right") await call("INCR likes");
    else await call(`SET likes ${await call("INCRBY likes 0") + 1}`);
  } catch {
    response.statusCode = 500;
  }
  response.end(randomUUID());
}).listen(8000);
