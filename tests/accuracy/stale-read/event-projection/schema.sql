CREATE TABLE events (id bigserial PRIMARY KEY, parcel bigint NOT NULL);
CREATE TABLE shipped_parcels (parcel bigint NOT NULL);
CREATE TABLE checkpoint (last_id bigint NOT NULL);
INSERT INTO checkpoint VALUES (0);
