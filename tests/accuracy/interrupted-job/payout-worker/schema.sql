CREATE TABLE payouts (
    id integer PRIMARY KEY,
    cents integer NOT NULL,
    done boolean NOT NULL DEFAULT false
);
CREATE TABLE ledger (payout integer NOT NULL, account text NOT NULL, cents integer NOT NULL);
INSERT INTO payouts (id, cents) SELECT n, 100 * n FROM generate_series(1, 30) AS n;
