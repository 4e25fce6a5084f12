# Publishes the site. Enable GitHub Pages in the repository's settings, with "GitHub Actions" as the source.
name: site

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

concurrency:
  group: site
  cancel-in-progress: true

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    environment:
      name: github-pages
      url: ${{ steps.published.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: docs/site/package-lock.json
      - run: make site
        env:
          DS101_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          DS101_SITE_URL: ${{ vars.DS101_SITE_URL }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
      - id: published
        uses: actions/deploy-pages@v5
