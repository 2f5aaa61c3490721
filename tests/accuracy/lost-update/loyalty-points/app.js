// Adds loyalty points with an optimistic Redis transaction (WATCH, MULTI and EXEC).
'use strict';

const http = require('node:http');
const net = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');

const WRONG = process.env.VARIANT === 'wrong';
const REDIS = new URL(process.env.REDIS_URL);

// Returns a reply and its end offset, or null if the reply is incomplete.
function parse(text, start) {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd < 0) return null;
  const type = text[start];
  const line = text.slice(start + 1, lineEnd);
  let end = lineEnd + 2;
  if (type === '-') return { value: new Error(line), end };
  if (type === '+' || type === ':') return { value: line, end };
  const size = Number(line);
  if (size < 0) return { value: null, end };
  if (type === '$') {
    if (text.length < end + size + 2) return null;
    return { value: text.slice(end, end + size), end: end + size + 2 };
  }
  const value = [];
  while (value.length < size) {
    const item = parse(text, end);
    if (!item) return null;
    value.push(item.value);
    end = item.end;
  }
  return { value, end };
}

class Connection {
  constructor() {
    this.waiting = [];
    this.input = '';
    this.socket = net.connect({ port: Number(REDIS.port), host: REDIS.hostname, noDelay: true });
    this.socket.setTimeout(3000, () => this.socket.destroy());
    this.socket.on('data', (data) => this.receive(data));
    this.socket.on('error', (error) => console.log('Redis failed:', error.message));
    this.socket.on('close', () => {
      for (const { reject } of this.waiting.splice(0)) reject(new Error('connection closed'));
    });
  }

  receive(data) {
    this.input += data;
    for (let reply = parse(this.input, 0); reply; reply = parse(this.input, 0)) {
      this.input = this.input.slice(reply.end);
      const { resolve, reject } = this.waiting.shift();
      const error = [reply.value].flat().find((value) => value instanceof Error);
      if (error) reject(error);
      else resolve(reply.value);
    }
  }

  send(...words) {
    if (this.socket.destroyed) return Promise.reject(new Error('connection closed'));
    const parts = words.map((word) => `$${word.length}\r\n${word}\r\n`);
    this.socket.write(`*${words.length}\r\n${parts.join('')}`);
    return new Promise((resolve, reject) => {
      this.waiting.push({ resolve, reject });
    });
  }
}

let shared = null;

// WATCH belongs to a connection, and any EXEC on that connection clears it.
function connection() {
  if (!WRONG) return new Connection();
  if (!shared || shared.socket.destroyed) shared = new Connection();
  return shared;
}

async function addPoint() {
  const redis = connection();
  try {
    for (let attempt = 0; attempt < 5; attempt += 1) {
      await redis.send('WATCH', 'points');
      const points = Number(await redis.send('GET', 'points'));
      await sleep(20); // Evaluate the promotion rules.
      const replies = await Promise.all([
        redis.send('MULTI'),
        redis.send('SET', 'points', String(points + 1)),
        redis.send('EXEC'),
      ]);
      if (replies[2] !== null) return 200;
      await sleep(Math.random() * 50);
    }
    return 409;
  } finally {
    if (redis !== shared) redis.socket.destroy();
  }
}

http.createServer(async (request, response) => {
  request.resume();
  try {
    response.statusCode = await addPoint();
  } catch (error) {
    console.log('request failed:', error.message);
    response.statusCode = 500;
  }
  response.end();
}).listen(8000, '0.0.0.0');
