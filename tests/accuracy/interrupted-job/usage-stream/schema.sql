CREATE TABLE usage (event bigint PRIMARY KEY, units int NOT NULL);
