CREATE TABLE wish_lists (visitor int PRIMARY KEY, products text NOT NULL);
CREATE TABLE page_hits (page varchar(20) PRIMARY KEY, hits bigint NOT NULL);
INSERT INTO wish_lists VALUES (42, '[]');
INSERT INTO page_hits VALUES ('wishes', 0);
