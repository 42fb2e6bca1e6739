"""MkDocs hooks that render the pages with cmark-gfm, as GitHub does. Python-Markdown reads lists and tables differently.

A warning fails the build.
"""
import html
import json
import logging
import re
import shutil
from pathlib import Path
from urllib.parse import unquote, urlsplit
from xml.etree import ElementTree
from xml.etree.ElementTree import SubElement

import cmarkgfm
import pygments
from cmarkgfm.cmark import Options
from mkdocs.structure.toc import get_toc
from mkdocs.utils import get_relative_url
from pygments.formatters import HtmlFormatter
from pygments.lexers import TextLexer, find_lexer_class_by_name
from pygments.util import ClassNotFound

log = logging.getLogger('mkdocs.plugins.manual')
HERE = Path(__file__).resolve().parent
REPOSITORY = HERE.parent.parent
EXTENSIONS = ['table', 'autolink', 'strikethrough']
# A command starts with "$ " or "[HOST]$ ", and goes on after a backslash. Any other line is output.
CONSOLE_LINE = re.compile(r'(?P<prompt>(\[[\w ]+\])?\$ )(?P<command>(.*\\\n)*.*\n)|.*\n')


def on_config(config):
    # The page for errors and the site map need the site's address.
    config.theme.static_templates.clear()


def on_nav(nav, config, files):
    for file in files.documentation_pages():
        if file.page not in nav.pages:
            log.warning(f'{file.src_uri} is not in the navigation: add it to {config.config_file_path}')


def on_page_markdown(markdown, page, **_):
    page.meta['source'] = markdown
    # Takes the title from the first heading. MkDocs finds none after the comments with which a generated page begins.
    if markdown.startswith('<!-- generated -->'):
        page.title = re.search(r'^# (.+)', markdown, re.MULTILINE)[1]
    return ''


def on_page_content(_, page, config, files):
    body = parse(page.meta['source'], page)
    for link in body.iter('a'):
        link.set('href', address(link.get('href'), page, config, files))
    page.toc = get_toc(anchor_headings(body))
    for block in body.iter('pre'):
        highlight(block)
    return ''.join(ElementTree.tostring(element, encoding='unicode', method='html') for element in body)


def on_post_build(config):
    """Makes the search treat the page of routes as one document. Its many short sections would outrank the guides."""
    file = Path(config.site_dir, 'search/search_index.json')
    index = json.loads(file.read_text('utf-8'))
    index['docs'] = [entry for entry in index['docs'] if not entry['location'].startswith('reference/routes.html#')]
    file.write_text(json.dumps(index), 'utf-8')


def parse(markdown, page):
    rendered = cmarkgfm.markdown_to_html_with_extensions(markdown, extensions=EXTENSIONS)
    with_html = cmarkgfm.markdown_to_html_with_extensions(markdown, Options.CMARK_OPT_UNSAFE, EXTENSIONS)
    if rendered.count('<!-- raw HTML omitted -->') > with_html.count('<!--'):
        log.warning(f'{page.file.src_uri} has HTML, which is left out: put a <placeholder> in backquotes')
    return ElementTree.fromstring(f'<body>{rendered}</body>')


def anchor_headings(body):
    """Gives the headings GitHub's anchors, and returns the table of contents."""
    taken = set()
    parents = [{'level': 0, 'children': []}]
    for heading in body:
        if not re.fullmatch('h[1-6]', heading.tag):
            continue
        title = ''.join(heading.itertext())
        anchor = slug = re.sub(r'[^\w -]', '', title.lower()).replace(' ', '-')
        repeats = 0
        while anchor in taken:
            repeats += 1
            anchor = f'{slug}-{repeats}'
        taken.add(anchor)
        heading.set('id', anchor)
        SubElement(heading, 'a', {'class': 'headerlink', 'href': f'#{anchor}', 'aria-label': 'Link to this section'})

        entry = {'level': int(heading.tag[1]), 'id': anchor, 'name': html.escape(title), 'children': []}
        while parents[-1]['level'] >= entry['level']:
            parents.pop()
        parents[-1]['children'].append(entry)
        parents.append(entry)
    return parents[0]['children']


def address(href, page, config, files):
    """Returns where a link of the Markdown leads in the site."""
    url = urlsplit(href)
    if url.scheme or url.netloc or not url.path:
        return href
    docs = Path(config.docs_dir).resolve()
    target = (docs / page.file.src_uri).parent.joinpath(unquote(url.path)).resolve()
    file = files.get_file_from_path(str(target.relative_to(docs))) if target.is_relative_to(docs) else None
    if file and (file.is_documentation_page() or file.src_uri.startswith('images/')):
        path = file.url
    elif file:
        path = show_file(target, file.url, config)
    elif target.suffix == '.java' and target.is_file() and target.is_relative_to(REPOSITORY):
        path = show_file(target, f'source/{target.relative_to(REPOSITORY)}', config)
    else:
        log.warning(f'{page.file.src_uri} links to {href}, which is neither a file of the manual nor a Java source')
        return href
    return url._replace(path=get_relative_url(path, page.url)).geturl()


def show_file(source, path, config):
    """Copies a text file into the site, with a page that shows it: a browser would only save it. Returns the page's path."""
    copy = Path(config.site_dir, path)
    copy.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, copy)
    template = (HERE / 'file.html').read_text('utf-8')
    shown = template.format(name=html.escape(source.name), path=html.escape(path), text=html.escape(source.read_text('utf-8')))
    Path(f'{copy}.html').write_text(shown, 'utf-8')
    return f'{path}.html'


def highlight(block):
    code = block[0]
    language = code.attrib.pop('class', 'text').removeprefix('language-')
    text = code.text or ''
    block.set('class', 'highlight')
    code.text = None
    if language == 'console':
        mark_commands(code, text)
        return
    try:
        lexer = find_lexer_class_by_name(language)
    except ClassNotFound:
        lexer = TextLexer
    marked = ElementTree.fromstring(f'<code>{pygments.highlight(text, lexer(), HtmlFormatter(nowrap=True))}</code>')
    code.text = marked.text
    code.extend(marked)


def mark_commands(code, text):
    for line in CONSOLE_LINE.finditer(text):
        if line['prompt']:
            prompt = SubElement(SubElement(code, 'span', {'class': 'command'}), 'span', {'class': 'prompt'})
            prompt.text, prompt.tail = line['prompt'], line['command']
        else:
            SubElement(code, 'span', {'class': 'output'}).text = line[0]
