CREATE TABLE labels (
    id bigserial PRIMARY KEY,
    idempotency_key text NOT NULL UNIQUE,
    parcel bigint NOT NULL
);
