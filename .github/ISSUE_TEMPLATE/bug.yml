name: Bug
description: A wrong reply, a crash, or a difference from Redis. For a vulnerability, see SECURITY.md.
body:
  - type: input
    attributes:
      label: Version and form
      placeholder: 0.1.0, embedded, JDK 25, macOS
    validations:
      required: true
  - type: textarea
    attributes:
      label: Commands and settings
      description: The shortest sequence that shows the problem.
      render: text
    validations:
      required: true
  - type: textarea
    attributes:
      label: Reply of Mini-Redis
      render: text
    validations:
      required: true
  - type: textarea
    attributes:
      label: Reply of Redis, and its version
      description: docs/reference/compatibility.md lists the intended differences.
      render: text
