<zone target="ACCEPT">
  <source address="10.0.0.0/24"/>
  <source address="10.42.0.0/16"/>
  <source address="10.43.0.0/16"/>
</zone>
