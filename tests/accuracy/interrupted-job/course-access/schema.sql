CREATE TABLE courses (id int PRIMARY KEY, product text UNIQUE NOT NULL);
CREATE TABLE enrollments (id bigserial PRIMARY KEY, purchase int NOT NULL, course int NOT NULL);
CREATE TABLE webhook_events (id int PRIMARY KEY);
CREATE TABLE audit_log (id bigserial PRIMARY KEY, message text NOT NULL);
INSERT INTO courses VALUES (1, 'pottery'), (2, 'guitar');
