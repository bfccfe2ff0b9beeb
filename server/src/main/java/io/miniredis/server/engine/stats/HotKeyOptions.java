package io.miniredis.server.engine.stats;

/**
 * The options of HOTKEYS START.
 *
 * @param measuresTime whether to list keys by the time of their commands
 * @param measuresTraffic whether to list keys by the bytes of their commands and replies
 * @param count the number of keys to list
 * @param seconds the duration; 0 is until HOTKEYS STOP
 * @param ratio one in this many commands is measured
 */
public record HotKeyOptions(
    boolean measuresTime, boolean measuresTraffic, int count, int seconds, int ratio) {}
