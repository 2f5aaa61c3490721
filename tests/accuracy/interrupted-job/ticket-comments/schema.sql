CREATE TABLE comments (id bigint PRIMARY KEY, ticket int NOT NULL, body text NOT NULL);
CREATE TABLE search_hints (comment bigint NOT NULL, words tsvector NOT NULL);
