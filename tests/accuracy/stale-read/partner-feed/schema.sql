CREATE TABLE returns (id bigserial PRIMARY KEY, parcel bigint NOT NULL);
CREATE TABLE feed (parcel bigint PRIMARY KEY);
CREATE TABLE relay (name text PRIMARY KEY, position bigint NOT NULL, batches bigint NOT NULL);
CREATE TABLE audit_log (id bigserial PRIMARY KEY, parcel bigint NOT NULL, action text NOT NULL);
INSERT INTO relay VALUES ('logistics', 0, 0);
