package adapter;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads the segments of a log with Apache Kafka's classes, while the node may append to them or delete them. */
final class Segments {
  static List<File> of(File directory) {
    File[] files = directory.listFiles((parent, name) -> name.endsWith(".log"));
    return files == null ? List.of() : Arrays.stream(files).sorted().toList();
  }

  static long baseOffset(File segment) {
    return Long.parseLong(segment.getName().replace(".log", ""));
  }

  static long size(File directory) {
    return of(directory).stream().mapToLong(File::length).sum();
  }

  static List<RecordBatch> batches(File directory) {
    var batches = new ArrayList<RecordBatch>();
    for (File segment : of(directory)) {
      try {
        var bytes = ByteBuffer.wrap(Files.readAllBytes(segment.toPath()));
        MemoryRecords.readableRecords(bytes).batches().forEach(batches::add);
      } catch (NoSuchFileException deleted) {
        continue;
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }
    return batches;
  }

  static long endOffset(File directory) {
    List<File> segments = of(directory);
    if (segments.isEmpty()) {
      return 0;
    }
    File last = segments.get(segments.size() - 1);
    try {
      // FileRecords.close() would also truncate the file.
      FileRecords records = FileRecords.open(last, false);
      try (var channel = records.channel()) {
        return records.lastBatch().map(RecordBatch::nextOffset).orElse(baseOffset(last));
      }
    } catch (NoSuchFileException deleted) {
      return endOffset(directory);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
