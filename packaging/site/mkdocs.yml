site_name: Tamada
docs_dir: ../../docs
# Links then work on a web server that does not serve index.html for a directory.
use_directory_urls: false
hooks: [repository_links.py, github_markdown.py, navigation.py]
theme:
  name: material
  # The theme would load its fonts from another site.
  font: false
  features: [content.code.copy, search.highlight]
markdown_extensions:
  - tables
  - pymdownx.superfences
  - pymdownx.highlight: {use_pygments: false}
  # The anchors of headings are the same as on GitHub.
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
validation:
  omitted_files: ignore
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
