package io.miniredis.examples.mail;

import io.miniredis.client.NoResultException;
import io.miniredis.client.NoSuchJobException;
import io.miniredis.spring.queue.QueueTemplate;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Puts a job for each request, and reports its outcome. */
@RestController
class EmailController {
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final QueueTemplate jobs;

  EmailController(QueueTemplate jobs) {
    this.jobs = jobs;
  }

  @PostMapping("/emails")
  ResponseEntity<String> accept(@RequestBody Email email) {
    String id = jobs.put("emails", email);
    return ResponseEntity.accepted().location(URI.create("/emails/" + id)).body(id);
  }

  @GetMapping("/emails/{id}")
  ResponseEntity<String> outcome(@PathVariable("id") String id) throws InterruptedException {
    try {
      return jobs.queue("emails", Email.class)
          .result(id, MAX_WAIT)
          .map(result -> ResponseEntity.ok(new String(result, StandardCharsets.UTF_8)))
          .orElseGet(() -> ResponseEntity.accepted().body("not done yet"));
    } catch (NoResultException e) {
      return ResponseEntity.status(HttpStatus.BAD_GATEWAY).body(e.getMessage());
    } catch (NoSuchJobException e) {
      return ResponseEntity.notFound().build();
    }
  }
}
