/**
 * The cron expressions of repeating jobs, in the dialects of crontab(5) and Spring. Start with
 * {@code CronExpression}. Nothing here knows a queue.
 */
@NullMarked
package io.miniredis.server.queue.cron;

import org.jspecify.annotations.NullMarked;
