CREATE TABLE stock (site varchar(20) PRIMARY KEY, units int NOT NULL) ENGINE = InnoDB;
INSERT INTO stock VALUES ('depot', 100000), ('store', 0);
