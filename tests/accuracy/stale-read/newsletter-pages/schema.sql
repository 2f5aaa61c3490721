CREATE TABLE subscribers (id int PRIMARY KEY, email text NOT NULL);
CREATE TABLE issues (id serial PRIMARY KEY);
CREATE TABLE outbox (issue int, subscriber int, PRIMARY KEY (issue, subscriber));
CREATE TABLE activity (id bigserial PRIMARY KEY, note text NOT NULL);
INSERT INTO subscribers SELECT n, 'reader' || n || '@example.com' FROM generate_series(1, 140) n;
