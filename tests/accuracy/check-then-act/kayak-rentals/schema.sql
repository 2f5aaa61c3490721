CREATE TABLE fleet (id int PRIMARY KEY, available int NOT NULL);
CREATE TABLE rentals (
    id int PRIMARY KEY,
    state varchar(10) NOT NULL,
    deadline datetime(3) NOT NULL
);
CREATE TABLE checkout_log (
    id bigint AUTO_INCREMENT PRIMARY KEY,
    rental int NOT NULL,
    status int NOT NULL
);
INSERT INTO fleet VALUES (1, 500);
