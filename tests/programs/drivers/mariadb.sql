CREATE TABLE items (
  id int PRIMARY KEY,
  amount bigint,
  note text,
  price decimal(20, 6),
  due datetime(6),
  is_open boolean
);
