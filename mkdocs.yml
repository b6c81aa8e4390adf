# "mkdocs build" makes the manual into a site, with Debian's mkdocs and mkdocs-material.
site_name: ha-suite
site_dir: build-site
strict: true
hooks: [tools/site_hooks.py]
theme:
  name: material
  font: false  # or each reader would fetch it from Google
markdown_extensions:
  # Examples stand inside numbered steps, which must keep their numbers.
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true
