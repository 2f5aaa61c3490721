CREATE TABLE deposits (event bigint PRIMARY KEY, cents bigint NOT NULL);
CREATE TABLE webhook_log (id bigserial PRIMARY KEY, event bigint NOT NULL);
