CREATE TABLE prices (name varchar(20) PRIMARY KEY, cents int NOT NULL);
CREATE TABLE workshops (id int PRIMARY KEY, places int NOT NULL);
CREATE TABLE bookings (
    id int AUTO_INCREMENT PRIMARY KEY,
    workshop int NOT NULL,
    guest bigint NOT NULL,
    cents int NOT NULL,
    KEY (workshop)
);
INSERT INTO prices VALUES ('standard', 4500);
INSERT INTO workshops SELECT seq, 3 FROM seq_0_to_999;
