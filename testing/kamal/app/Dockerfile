FROM clients
COPY version /www/
COPY index.cgi /www/cgi-bin/
HEALTHCHECK --interval=1s --timeout=20s CMD ["wget", "-qO-", "127.0.0.1/version"]
STOPSIGNAL KILL
CMD ["httpd", "-f", "-h", "/www"]
