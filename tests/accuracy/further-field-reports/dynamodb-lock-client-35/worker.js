// Sends invoices under a fail-open lock, with a heartbeat.
const { setTimeout: sleep } = require("node:timers/promises");
const { promisify } = require("node:util");
const DynamoDB = require("aws-sdk/clients/dynamodb");
const { FailOpen } = require("dynamodb-lock-client");

const FIXED = process.env.VARIANT === "right";
const TABLE = "locks";

const report = (error) => console.error(error.message);
const service = new DynamoDB({
  endpoint: process.env.AWS_ENDPOINT_URL_DYNAMODB,
  region: "us-east-1",
  httpOptions: { connectTimeout: 5000, timeout: 5000 },
});
const documents = new DynamoDB.DocumentClient({ service });

// The right variant waits for the library's last write, which is a heartbeat during a hold.
let lastWrite;
const tracked = {
  get: (request, callback) => documents.get(request, callback),
  delete: (request, callback) => documents.delete(request, callback),
  put(request, callback) {
    lastWrite = new Promise((resolve) => {
      documents.put(request, (error, reply) => resolve(callback(error, reply)));
    });
  },
};

const locks = new FailOpen({
  dynamodb: FIXED ? tracked : documents,
  lockTable: TABLE,
  partitionKey: "id",
  heartbeatPeriodMs: 3000,
  leaseDurationMs: 10_000,
});

async function createTable() {
  const table = {
    TableName: TABLE,
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    BillingMode: "PAY_PER_REQUEST",
  };
  try {
    await service.createTable(table).promise();
  } catch (error) {
    if (error.code !== "ResourceInUseException") throw error;
  }
}

async function sendInvoices() {
  const lock = await promisify(locks.acquireLock).call(locks, "invoices");
  lock.on("error", report);
  console.log('{"holds": "invoices"}');
  await sleep(4000);
  console.log('{"releases": "invoices"}');
  if (FIXED) await lastWrite;
  await promisify(lock.release).call(lock);
  console.log('{"released": "invoices"}');
}

async function main() {
  await createTable();
  for (;;) {
    await sendInvoices().catch(report);
    await sleep(10_000);
  }
}

main();
