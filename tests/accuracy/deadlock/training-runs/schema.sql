CREATE TABLE projects (id int PRIMARY KEY, name varchar(40) NOT NULL);
CREATE TABLE runs (id bigint PRIMARY KEY, state varchar(20) NOT NULL);
CREATE TABLE api_log (
    id bigint AUTO_INCREMENT PRIMARY KEY,
    project varchar(40) NOT NULL,
    run bigint NOT NULL
);
INSERT INTO projects VALUES (1, 'forecast');
