CREATE TABLE settings (name varchar(40) PRIMARY KEY, content varchar(40) NOT NULL);
CREATE TABLE teams (id int PRIMARY KEY, licenses int NOT NULL);
CREATE TABLE members (user int PRIMARY KEY, team int NOT NULL, role text NOT NULL, KEY (team));
CREATE TABLE invitation_log (
    id bigint AUTO_INCREMENT PRIMARY KEY,
    user int NOT NULL,
    status int NOT NULL
);
INSERT INTO settings VALUES ('default_role', 'editor');
INSERT INTO teams SELECT seq, 2 FROM seq_0_to_499;
