CREATE TABLE listings (
    id bigint PRIMARY KEY,
    address varchar(80) NOT NULL,
    status varchar(10) NOT NULL,
    coordinates varchar(30)
);
CREATE TABLE counters (name varchar(20) PRIMARY KEY, total bigint NOT NULL);
INSERT INTO counters VALUES ('publications', 0);
