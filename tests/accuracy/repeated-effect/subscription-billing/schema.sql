CREATE TABLE subscriptions (
    id integer PRIMARY KEY,
    period integer NOT NULL DEFAULT 0,
    due timestamptz NOT NULL DEFAULT '2000-01-01'
);
CREATE TABLE invoices (subscription integer NOT NULL, period integer NOT NULL);
INSERT INTO subscriptions (id) VALUES (1), (2), (3);
