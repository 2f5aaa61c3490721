CREATE TABLE episodes (id int PRIMARY KEY, title text NOT NULL, seconds int);
CREATE TABLE activities (id bigserial PRIMARY KEY, episode int NOT NULL, action text NOT NULL);
