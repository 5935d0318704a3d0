# Versions in Redmine, through its HTML pages. PASSWORD is that of the user admin.
http:
  secrets: [PASSWORD]
  defaults:
    cookies: true
    headers: {X-CSRF-Token: '{token}'}
  setup:
    - {request: GET /login, once: true, as: login, responses: {200: {out: $fields}}}
    - request: POST /login
      form: '$login + {username: "admin", password: $PASSWORD}'
      responses: {302: ok, 200: fail}
      read: true
      once: true
    - {request: GET /my/page, once: true, as: token, responses: {200: {out: '$fields["csrf-token"]'}}}
    - {request: POST /projects, form: '{project: {name: $prefix, identifier: $prefix}}', responses: {200: fail}}
  cleanup:
    - {request: 'DELETE /projects/{prefix}?confirm={prefix}', responses: {200: fail}}
    - {request: POST /logout, read: true, once: true}

  add-version: {request: 'POST /projects/{prefix}/versions', form: '{version: {name: "v1"}}', responses: {200: fail}}

  roadmap: {request: 'GET /projects/{prefix}/roadmap'}
