CREATE TABLE samples (barcode int PRIMARY KEY, slot int NOT NULL, KEY (slot));
CREATE TABLE audit_log (id bigint AUTO_INCREMENT PRIMARY KEY, action varchar(40) NOT NULL);
