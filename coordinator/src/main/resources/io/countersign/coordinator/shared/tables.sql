-- One row: the ring that owns this database.
CREATE TABLE countersign_ring (
  id INTEGER PRIMARY KEY CHECK (id = 1),
  version INTEGER NOT NULL,
  ring TEXT NOT NULL,
  genesis TEXT NOT NULL
);

-- One row: the serving coordinator. The column life is the id of its process. Because that column is UNIQUE, changing it
-- waits for the old holder's writes in progress, while renewing the lease does not.
CREATE TABLE countersign_lease (
  id INTEGER PRIMARY KEY CHECK (id = 1),
  epoch INTEGER NOT NULL,
  coordinator TEXT NOT NULL,
  api TEXT NOT NULL,
  life TEXT NOT NULL UNIQUE,
  until TIMESTAMPTZ NOT NULL
);
INSERT INTO countersign_lease VALUES (1, 0, '', '', '', '-infinity');

-- Configuration records after number 0, each signed by the admin key.
CREATE TABLE countersign_record (
  sequence BIGINT PRIMARY KEY,
  record TEXT NOT NULL
);

-- The journal, in the schema of akka-persistence-jdbc 5.
CREATE TABLE event_journal (
  ordering BIGSERIAL,
  persistence_id VARCHAR(255) NOT NULL,
  sequence_number BIGINT NOT NULL,
  deleted BOOLEAN DEFAULT FALSE NOT NULL,
  writer VARCHAR(255) NOT NULL,
  write_timestamp BIGINT,
  adapter_manifest VARCHAR(255),
  event_ser_id INTEGER NOT NULL,
  event_ser_manifest VARCHAR(255) NOT NULL,
  event_payload BYTEA NOT NULL,
  meta_ser_id INTEGER,
  meta_ser_manifest VARCHAR(255),
  meta_payload BYTEA,
  PRIMARY KEY (persistence_id, sequence_number)
);
CREATE UNIQUE INDEX event_journal_ordering_idx ON event_journal (ordering);

-- Indexes that list all requests and the ended ones without reading event payloads.
CREATE INDEX event_journal_first_idx ON event_journal (ordering) INCLUDE (persistence_id) WHERE sequence_number = 1;
CREATE INDEX event_journal_last_idx ON event_journal (persistence_id)
  WHERE event_ser_manifest LIKE 'signed/%' OR event_ser_manifest LIKE 'failed/%' OR event_ser_manifest LIKE 'expired/%';

CREATE TABLE event_tag (
  event_id BIGINT,
  tag VARCHAR(256),
  PRIMARY KEY (event_id, tag),
  CONSTRAINT fk_event_journal FOREIGN KEY (event_id) REFERENCES event_journal (ordering) ON DELETE CASCADE
);

-- Write fence: only the lease holder may write events, and the lease cannot change hands until they are committed.
CREATE FUNCTION countersign_fence() RETURNS trigger LANGUAGE plpgsql AS $fence$
BEGIN
  PERFORM 1 FROM countersign_lease WHERE life = current_setting('countersign.life', true) FOR KEY SHARE;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'countersign: another coordinator answers for the ring' USING ERRCODE = 'CS001';
  END IF;
  RETURN NULL;
END
$fence$;
CREATE TRIGGER countersign_fence BEFORE INSERT OR UPDATE OR DELETE ON event_journal
  FOR EACH STATEMENT EXECUTE FUNCTION countersign_fence();
