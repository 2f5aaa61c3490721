CREATE TABLE wallets (id uuid PRIMARY KEY, balance integer NOT NULL);
INSERT INTO wallets VALUES ('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 0);
