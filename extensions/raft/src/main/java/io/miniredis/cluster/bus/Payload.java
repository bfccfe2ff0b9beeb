package io.miniredis.cluster.bus;

import java.nio.ByteBuffer;

/** The content of a frame. It writes itself straight into the buffer of its connection. */
public interface Payload {
  /** The length in bytes. */
  int size();

  /** Fills a buffer that has exactly {@link #size} bytes left. */
  void writeTo(ByteBuffer frame);

  static Payload of(byte[] bytes) {
    return new Payload() {
      @Override
      public int size() {
        return bytes.length;
      }

      @Override
      public void writeTo(ByteBuffer frame) {
        frame.put(bytes);
      }
    };
  }
}
