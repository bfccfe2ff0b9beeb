-- The outbox of Mini-Redis's queue starter, for MySQL and MariaDB.
CREATE TABLE mini_redis_outbox (
  id          BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
  application VARCHAR(200) NOT NULL, -- spring.application.name
  created_at  DATETIME(6) NOT NULL, -- in UTC
  queue       VARCHAR(200) NOT NULL,
  job_group   VARCHAR(255),
  job_id      VARCHAR(512) NOT NULL,
  state       VARCHAR(16) NOT NULL,
  error       VARCHAR(1000),
  format      INT NOT NULL,
  command     VARCHAR(16) NOT NULL,
  byte_count  INT NOT NULL,
  arguments   MEDIUMTEXT NOT NULL,
  payload     LONGBLOB NOT NULL,
  INDEX mini_redis_outbox_by_queue (application, state, queue, id),
  INDEX mini_redis_outbox_by_group (job_group, state, queue, application),
  INDEX mini_redis_outbox_by_job (job_id)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
