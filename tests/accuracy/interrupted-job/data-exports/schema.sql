CREATE TABLE exports (
    id bigint PRIMARY KEY,
    state varchar(10) NOT NULL,
    worker char(12),
    started datetime,
    file varchar(40)
);
CREATE TABLE worker_log (
    id bigint AUTO_INCREMENT PRIMARY KEY,
    worker char(12) NOT NULL,
    export bigint NOT NULL
);
