// Two tasks in each process build reports under one Redis lease.
'use strict';

const { randomUUID } = require('node:crypto');
const { writeSync } = require('node:fs');
const net = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');

const WRONG = process.argv[2] === 'wrong';
const INSTANCE = randomUUID();
const LEASE_MS = 2000;
const RELEASE = `if redis.call('GET', KEYS[1]) == ARGV[1] then
  return redis.call('DEL', KEYS[1])
end
return 0`;

function report(fields) {
  writeSync(1, `${JSON.stringify(fields)}\n`);
}

// Sends one command, and returns the first line of the reply.
function redis(...words) {
  return new Promise((resolve, reject) => {
    const socket = net.connect(6379, 'redis');
    let reply = '';
    socket.setTimeout(1000, () => socket.destroy(new Error('timeout')));
    socket.on('error', reject);
    socket.on('close', () => reject(new Error('connection closed')));
    socket.on('data', (data) => {
      reply += data;
      if (!reply.includes('\r\n')) return;
      if (reply.startsWith('-')) reject(new Error(reply.trim()));
      else resolve(reply.split('\r\n')[0]);
      socket.destroy();
    });
    const parts = words.map((word) => `$${word.length}\r\n${word}\r\n`);
    socket.write(`*${words.length}\r\n${parts.join('')}`);
  });
}

async function acquire(owner) {
  for (let attempt = 0; attempt < 4; attempt += 1) {
    if (attempt > 0) await sleep(80 + Math.random() * 80);
    const start = performance.now();
    const reply = await redis('SET', 'report:lock', owner, 'NX', 'PX', String(LEASE_MS));
    if (reply === '+OK' && performance.now() - start < LEASE_MS / 2) return true;
  }
  return false;
}

async function buildReport(holder) {
  // Each acquisition needs its own value, because the tasks share one process.
  const owner = WRONG ? INSTANCE : randomUUID();
  report({ wants: 'report', holder });
  try {
    if (!(await acquire(owner))) {
      report({ failed: 'report', holder });
      return false;
    }
    report({ holds: 'report', holder });
    await sleep(200);
    report({ releases: 'report', holder });
    return true;
  } catch (error) {
    report({ unsure: 'report', holder, reason: error.message });
    return false;
  } finally {
    // A SET without a reply may have succeeded, so release after every attempt.
    await redis('EVAL', RELEASE, '1', 'report:lock', owner).catch((error) => {
      report({ message: `release failed: ${error.message}` });
    });
  }
}

async function task(holder) {
  let built = 0;
  while (built < 3) {
    if (await buildReport(holder)) built += 1;
    await sleep(150 + Math.random() * 150);
  }
}

task('sales');
task('inventory');
