/**
 * asyncio's programming model for Java: coroutines on virtual threads, one of which runs at a time.
 *
 * <p><b>Experimental:</b> a minor release may change this API without a deprecation period.
 *
 * <p>Start at {@link io.miniredis.async.Async}. Names, edge cases, cancellation and exceptions
 * follow CPython 3.15. The Javadoc states each difference that Java requires, and {@code
 * docs/reference/async-python.md} lists them.
 *
 * <h2>Scheduling</h2>
 *
 * <p>Every coroutine that has started has a virtual thread of its own, because Java can only
 * suspend a whole thread. Exactly one thread of a loop runs; all others are parked. No thread
 * drives the loop: <b>a thread that awaits does the loop's work until it finds the next task.</b>
 * It takes items from the ready queue inside its await. It runs callbacks and timers in place. If
 * the next task is its own (its sleep is over, or its data has arrived), it returns without a
 * thread switch. Otherwise it unparks the thread of that task and parks itself: one switch, where a
 * separate driver thread would need two. A thread whose coroutine has ended starts the next
 * coroutine in place, so a burst of short tasks needs one thread.
 *
 * <p>All these threads are virtual, so a switch swaps continuations on a running carrier thread;
 * the operating system neither blocks nor wakes a thread. The hand-over is one volatile write and
 * its read ({@code ParkableThread}). It also publishes all earlier writes, so no state of a loop, a
 * future or a queue is locked or volatile.
 *
 * <p>The order is asyncio's. The ready queue is first in, first out. An iteration polls channels,
 * callbacks from other threads and timers, then runs the items that were ready at that moment;
 * items that become ready meanwhile belong to the next iteration. Completing a future schedules its
 * waiters, it does not run them. Iterations that take less than 50 microseconds share one poll of
 * the channels, but the channels are always polled before a timer fires.
 *
 * <p>When nothing is ready, the running thread waits until the first timer is due or {@link
 * io.miniredis.async.EventLoop#callSoonThreadsafe} wakes it: parked, or in Netty's selector once
 * the loop has channels ({@link io.miniredis.async.EventLoop#netty()}).
 *
 * <h2>Rules for users</h2>
 *
 * <ul>
 *   <li>No other coroutine of the loop runs between two awaits. A call that blocks its thread
 *       blocks the loop: use {@link io.miniredis.async.Async#toThread} or {@link
 *       io.miniredis.async.Async#runInExecutor}. Debug mode logs such calls.
 *   <li>Coroutines reuse threads: use {@link io.miniredis.async.ContextVar}, not {@code
 *       ThreadLocal}.
 *   <li>Do not await while you hold a lock of Java ({@code synchronized}, a {@code ReentrantLock},
 *       {@code computeIfAbsent} of a concurrent map): the next coroutine that wants it stops the
 *       loop, which logs the stack of that coroutine. Between awaits no lock is needed; across one,
 *       use a {@link Lock}.
 *   <li>Virtual threads that only calculate keep the processors from every loop: use {@link
 *       io.miniredis.async.Async#cpuPool()}. The loop logs a warning when that happens.
 *   <li>{@link Thread#interrupt()} does not end an await; {@link io.miniredis.async.Task#cancel()}
 *       does.
 * </ul>
 */
@NullMarked
package io.miniredis.async;

import org.jspecify.annotations.NullMarked;
