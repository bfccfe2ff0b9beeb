-- The outbox of Mini-Redis's queue starter. IDs must rise across sessions, so do not cache them.
CREATE TABLE mini_redis_outbox (
  id          BIGINT GENERATED ALWAYS AS IDENTITY (CACHE 1) PRIMARY KEY,
  application VARCHAR(200) NOT NULL, -- spring.application.name
  created_at  TIMESTAMP(6) NOT NULL, -- in UTC
  queue       VARCHAR(200) NOT NULL,
  job_group   VARCHAR(255),
  job_id      VARCHAR(512) NOT NULL,
  state       VARCHAR(16) NOT NULL,
  error       VARCHAR(1000),
  format      INT NOT NULL,
  command     VARCHAR(16) NOT NULL,
  byte_count  INT NOT NULL,
  arguments   TEXT NOT NULL,
  payload     BYTEA NOT NULL
);
CREATE INDEX mini_redis_outbox_by_queue ON mini_redis_outbox (application, state, queue, id);
CREATE INDEX mini_redis_outbox_by_group ON mini_redis_outbox (job_group, queue, application, id)
  WHERE state = 'held';
CREATE INDEX mini_redis_outbox_by_job ON mini_redis_outbox (job_id) WHERE state = 'held';
