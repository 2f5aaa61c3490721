CREATE SEQUENCE receipt_numbers;
CREATE TABLE blocks (terminal integer NOT NULL, first_number bigint, last_number bigint);
