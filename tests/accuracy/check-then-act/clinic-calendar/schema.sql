CREATE TABLE doctors (id int PRIMARY KEY, fee int NOT NULL);
CREATE TABLE appointments (
    id bigserial PRIMARY KEY,
    doctor int NOT NULL REFERENCES doctors,
    patient int NOT NULL,
    starts int NOT NULL,
    ends int NOT NULL,
    fee int NOT NULL,
    UNIQUE (doctor, starts)
);
CREATE TABLE access_log (id bigserial PRIMARY KEY, patient int NOT NULL);
INSERT INTO doctors VALUES (7, 6000);
