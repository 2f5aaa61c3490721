CREATE TABLE members (id int PRIMARY KEY, visits int NOT NULL);
CREATE TABLE handled_events (id varchar(40) PRIMARY KEY);
CREATE TABLE consumer_status (name varchar(40) PRIMARY KEY, active datetime NOT NULL);
INSERT INTO members SELECT seq, 0 FROM seq_0_to_4;
