"""A compose stack that several stories run."""
STACK = '''version: "3"
services:
  web:
    image: localhost/web
    command: /busybox httpd -f -p 80 -h /
    ports: ["80:80"]
    stop_signal: SIGKILL
    restart: unless-stopped
  worker:
    image: localhost/web
    command: /busybox sleep 1000000
    stop_signal: SIGKILL
'''
