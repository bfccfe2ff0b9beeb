package io.miniredis.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.lucene.store.ByteBuffersDataInput;
import org.apache.lucene.store.ByteBuffersIndexInput;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.RandomAccessInput;
import org.junit.jupiter.api.Test;

class ByteArrayIndexInputTest {
  @Test
  void slicesAndClonesReadWhatLucenesOwnInputReads() throws IOException {
    Random random = new Random(Long.getLong("seed", 1));
    byte[] file = new byte[1000];
    random.nextBytes(file);
    for (int round = 0; round < 100; round++) {
      IndexInput ours = new ByteArrayIndexInput("file", file);
      IndexInput model =
          new ByteBuffersIndexInput(
              new ByteBuffersDataInput(List.of(ByteBuffer.wrap(file))), "file");
      while (model.length() > 100) {
        long position = random.nextLong(model.length() - 40);
        assertThat(read(ours, position)).isEqualTo(read(model, position));
        assertThat(ours.clone().readLong()).isEqualTo(model.clone().readLong());
        assertThat(ours.getFilePointer()).isEqualTo(model.getFilePointer());
        long length = random.nextLong(model.length() - position + 1);
        ours = ours.slice("part", position, length);
        model = model.slice("part", position, length);
      }
    }
  }

  private static List<Object> read(IndexInput in, long position) throws IOException {
    RandomAccessInput anywhere = in.randomAccessSlice(position, 20);
    byte[] bytes = new byte[9];
    in.seek(position);
    in.readBytes(bytes, 2, 7);
    return List.of(
        in.length(),
        ByteBuffer.wrap(bytes),
        List.of(in.readByte(), in.readShort(), in.readInt(), in.readLong()),
        List.of(anywhere.readByte(19), anywhere.readShort(1), anywhere.readInt(3)),
        anywhere.readLong(12));
  }

  @Test
  void aSliceEndsBeforeTheRestOfItsFile() throws IOException {
    IndexInput slice = new ByteArrayIndexInput("file", new byte[100]).slice("part", 10, 7);

    assertThatThrownBy(slice::readLong).isInstanceOf(EOFException.class);
    assertThatThrownBy(() -> slice.seek(8)).isInstanceOf(EOFException.class);
    assertThatThrownBy(() -> slice.slice("more", 1, 7))
        .isInstanceOf(IndexOutOfBoundsException.class);
    slice.seek(7);
    assertThatThrownBy(slice::readByte).isInstanceOf(EOFException.class);
  }
}
