CREATE TABLE passages (id int PRIMARY KEY, cents int NOT NULL);
CREATE TABLE flush_log (id bigint AUTO_INCREMENT PRIMARY KEY, size int NOT NULL);
