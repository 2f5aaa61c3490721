CREATE TABLE invoices (number bigint NOT NULL, order_number bigint NOT NULL);
