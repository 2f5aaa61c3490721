CREATE TABLE journal (
    expense bigint,
    account varchar(20),
    cents bigint NOT NULL,
    PRIMARY KEY (expense, account)
);
CREATE TABLE request_log (id bigint AUTO_INCREMENT PRIMARY KEY, path varchar(40) NOT NULL);
