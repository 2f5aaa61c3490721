CREATE TABLE charges (
    idempotency_key text PRIMARY KEY,
    order_number bigint NOT NULL,
    cents integer NOT NULL
);
