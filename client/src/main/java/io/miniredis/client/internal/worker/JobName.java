package io.miniredis.client.internal.worker;

import io.miniredis.client.internal.LogText;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names a job in the log, with the ID of its trace if its headers have one. */
final class JobName {
  private static final Pattern TRACE_ID = Pattern.compile("\\p{XDigit}{1,32}");

  private JobName() {}

  static String of(String id, String queue, Map<String, String> headers) {
    String trace = traceId(headers);
    boolean hasTrace = trace != null && TRACE_ID.matcher(trace).matches();
    return LogText.escape("job " + id + " of queue " + queue)
        + (hasTrace ? " (trace " + trace + ")" : "");
  }

  /**
   * Returns the trace ID from a W3C {@code traceparent} header or a B3 header, or null if there is
   * none.
   */
  private static @Nullable String traceId(Map<String, String> headers) {
    for (Map.Entry<String, String> header : headers.entrySet()) {
      String[] parts = header.getValue().split("-", 3);
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (name.equals("traceparent") && parts.length > 1) {
        return parts[1];
      } else if ((name.equals("b3") && parts.length > 1) || name.equals("x-b3-traceid")) {
        return parts[0];
      }
    }
    return null;
  }
}
