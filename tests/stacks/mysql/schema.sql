CREATE TABLE posts (id int PRIMARY KEY, likes int);
INSERT INTO posts VALUES (1, 0);
