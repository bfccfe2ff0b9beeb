/**
 * Java client for the job queues of Mini-Redis. {@link io.miniredis.client.MiniRedisQueues#connect}
 * returns a client; use a {@link io.miniredis.client.Queue} (blocking calls), its {@link
 * io.miniredis.client.AsyncQueue} (futures), or a {@link io.miniredis.client.Worker} that runs a
 * handler.
 *
 * <pre>{@code
 * try (MiniRedisQueues queues = MiniRedisQueues.connect("redis://localhost")) {
 *   Queue<Page> pages = queues.queue("pages", JsonCodec.of(Page.class));
 *   Codec<Pdf> pdfs = JsonCodec.of(Pdf.class);
 *   try (Worker worker = Worker.builder(pages, pdfs, job -> render(job.payload())).start()) {
 *     String id = pages.put(new Page(1));
 *     Pdf pdf = pages.result(id, pdfs, Duration.ofMinutes(1)).orElseThrow();
 *   }
 * }
 * }</pre>
 *
 * <p>Import {@code Queue} by its name if you also import {@code java.util.*}.
 *
 * <p>Names and rules follow Python's {@code asyncio.Queue}. Consumers are remote and can fail, so a
 * delivered job is leased: it is delivered again unless it is acknowledged in time. A {@link
 * io.miniredis.client.Codec} describes every value. A handler that uses {@link
 * io.miniredis.client.Job#steps} is a <i>flow</i>, which can wait for child jobs, a value or a
 * time.
 *
 * <h2>Timeouts</h2>
 *
 * <p><b>A timeout that you pass ends in a return value, not in an exception</b>: an {@link
 * io.miniredis.client.Outcome} with the state {@code TIMEOUT} if the call waits for a value, and
 * otherwise false. Only {@code get} and {@code put} follow asyncio instead, and throw {@link
 * io.miniredis.client.QueueEmptyException} and {@link io.miniredis.client.QueueFullException}. To
 * wait without a limit, pass {@code ChronoUnit.FOREVER.getDuration()}.
 *
 * <h2>Lost connections</h2>
 *
 * <p>The client reconnects, and repeats a command if that is safe; a put never makes a second job.
 * <b>A call returns the true result, or throws a {@link
 * io.miniredis.client.QueueConnectionException}, which means that the outcome is unknown.</b> A job
 * whose delivery is lost on the way has used an attempt, and is delivered again when its lease
 * expires.
 *
 * <h2>Compatibility</h2>
 *
 * <p>Queues and workers are stable. Flows are experimental, and may change in a minor release. The
 * subpackage {@code internal} and its subpackages are no API.
 *
 * <p>A newer server does not break this client: unknown fields are ignored, and an unknown state or
 * reason is the constant {@code UNKNOWN} of its enum. Later releases may add constants and methods.
 * Implement only codecs, handlers, interceptors, listeners and retry policies; the other interfaces
 * are for calling, and for mocking in tests.
 *
 * <p>Options are immutable: {@code withDelay(delay)} returns a changed copy, and {@code delay()}
 * reads it. Builders are mutable, and have no getters.
 */
@NullMarked
package io.miniredis.client;

import org.jspecify.annotations.NullMarked;
