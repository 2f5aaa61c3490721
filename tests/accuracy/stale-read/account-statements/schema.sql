CREATE TABLE accounts (id int PRIMARY KEY, owed bigint NOT NULL);
CREATE TABLE purchases (id bigserial PRIMARY KEY, account int NOT NULL, cents bigint NOT NULL);
CREATE TABLE templates (name text PRIMARY KEY, footer text NOT NULL);
CREATE TABLE job_log (job text NOT NULL, finished timestamptz NOT NULL DEFAULT now());
CREATE TABLE statements (
    id bigserial PRIMARY KEY,
    account int NOT NULL,
    owed bigint NOT NULL,
    itemized bigint NOT NULL,
    footer text NOT NULL
);
INSERT INTO accounts VALUES (1, 0);
INSERT INTO templates VALUES ('statement', 'Please pay within 30 days.');
