CREATE TABLE accounts (id bigint PRIMARY KEY);
CREATE TABLE preferences (account bigint PRIMARY KEY REFERENCES accounts, language text NOT NULL);
CREATE TABLE analytics (account bigint NOT NULL, event text NOT NULL);
